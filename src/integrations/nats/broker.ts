// Implements the Broker port on NATS, with one connection that opens on first use and again after it is lost.
// The client library is loaded on first use too.
import { type Broker, type BrokerAddress, BrokerFailure } from "../../core/ports/broker.ts";
import { redactLog } from "../../core/secrets/secrets.ts";
import type { Session } from "./session.ts";

export function openNats(address: BrokerAddress): Broker {
  const { token } = address;
  const tokenForms = token === undefined ? [] : [token, JSON.stringify(token).slice(1, -1)];
  const redactToken = (text: string) =>
    tokenForms.reduce((redacted, form) => redacted.replaceAll(form, "[redacted]"), text);
  let current: Promise<Session> | null = null;
  let activeCalls = 0;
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
    if (!isClosed || activeCalls > 0) return;
    const open = current;
    current = null;
    await open?.then((opened) => opened.close()).catch(() => undefined);
  }

  async function withSession<T>(work: (session: Session) => Promise<T>): Promise<T> {
    activeCalls += 1;
    try {
      return await work(await session());
    } catch (error) {
      throw error instanceof BrokerFailure
        ? new BrokerFailure(error.kind, redactLog(redactToken(error.message)))
        : error;
    } finally {
      activeCalls -= 1;
      await release();
    }
  }

  return {
    makeStream: (...args) => withSession((opened) => opened.makeStream(...args)),
    publish: (...args) => withSession((opened) => opened.publish(...args)),
    consume: (...args) => withSession((opened) => opened.consume(...args)),
    request: async (...args) => redactToken(await withSession((opened) => opened.request(...args))),
    respond: (...args) => withSession((opened) => opened.respond(...args)),
    makeBucket: (...args) => withSession((opened) => opened.makeBucket(...args)),
    get: (...args) => withSession((opened) => opened.get(...args)),
    set: (...args) => withSession((opened) => opened.set(...args)),
    values: (...args) => withSession((opened) => opened.values(...args)),
    close() {
      isClosed = true;
      return release();
    },
  };
}
