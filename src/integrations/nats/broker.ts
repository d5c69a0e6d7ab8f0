// Implements the Broker port on NATS, with one connection that opens on first use and again after it is lost.
// The client library is loaded on first use too.
import { type Broker, type BrokerAddress, BrokerFailure } from "../../core/ports/broker.ts";
import { redact } from "../../core/secrets/secrets.ts";
import type { Session } from "./session.ts";

export function openNats(address: BrokerAddress): Broker {
  const { token } = address;
  const hidden = token === undefined ? [] : [token, JSON.stringify(token).slice(1, -1)];
  const clean = (text: string) => hidden.reduce((left, form) => left.replaceAll(form, "[redacted]"), text);
  let current: Promise<Session> | null = null;
  let underWay = 0;
  let isClosed = false;

  function session(): Promise<Session> {
    if (current !== null) return current;
    const opening = import("./session.ts").then(({ openSession }) => openSession(address));
    const forget = () => {
      if (current === opening) current = null;
    };
    void opening.then(({ ended }) => ended).then(forget, forget);
    current = opening;
    return opening;
  }

  async function release(): Promise<void> {
    if (!isClosed || underWay > 0) return;
    const open = current;
    current = null;
    await open?.then((one) => one.close()).catch(() => undefined);
  }

  async function on<T>(work: (session: Session) => Promise<T>): Promise<T> {
    underWay += 1;
    try {
      return await work(await session());
    } catch (error) {
      throw error instanceof BrokerFailure ? new BrokerFailure(error.kind, redact(clean(error.message))) : error;
    } finally {
      underWay -= 1;
      await release();
    }
  }

  return {
    makeStream: (...args) => on((one) => one.makeStream(...args)),
    publish: (...args) => on((one) => one.publish(...args)),
    consume: (...args) => on((one) => one.consume(...args)),
    request: async (...args) => clean(await on((one) => one.request(...args))),
    respond: (...args) => on((one) => one.respond(...args)),
    makeBucket: (...args) => on((one) => one.makeBucket(...args)),
    get: (...args) => on((one) => one.get(...args)),
    set: (...args) => on((one) => one.set(...args)),
    values: (...args) => on((one) => one.values(...args)),
    close() {
      isClosed = true;
      return release();
    },
  };
}
