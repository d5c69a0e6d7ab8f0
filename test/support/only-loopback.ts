// Stops this process from connecting to anything but loopback, or resolving a name, before a packet leaves.
import dns from "node:dns";
import { syncBuiltinESMExports } from "node:module";
import { Socket } from "node:net";

export interface LoopbackGuard {
  /** The hosts that were refused. Names that end in `.test` just fail to resolve, as they do behind a proxy. */
  readonly refused: readonly string[];
  end(): void;
}

export function keepOnLoopback(): LoopbackGuard {
  const refused: string[] = [];
  const refusal = (host: string): Error | null => {
    if (["127.0.0.1", "::1", "localhost"].includes(host)) return null;
    if (!host.endsWith(".test")) refused.push(host);
    return Object.assign(new Error(`${host} is not loopback`), { code: "ENOTFOUND" });
  };
  const [{ connect }, { lookup }, promised] = [Socket.prototype, dns, dns.promises.lookup];
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]) {
    const [first, second] = args.flat() as [{ readonly host?: string } | number | string, unknown];
    const error = refusal(
      (typeof first === "object" ? first.host : typeof second === "string" ? second : null) ?? "localhost",
    );
    if (error === null) return Reflect.apply(connect, this, args);
    Object.assign(this, { connecting: true });
    process.nextTick(() => this.destroy(error));
    return this;
  };
  const guarded = (host: string, ...rest: unknown[]) => {
    const error = refusal(host);
    return error === null
      ? Reflect.apply(lookup, dns, [host, ...rest])
      : process.nextTick(rest.at(-1) as () => void, error);
  };
  const guardedPromise = async (host: string, ...rest: unknown[]) => {
    const error = refusal(host);
    if (error !== null) throw error;
    return await Reflect.apply(promised, dns.promises, [host, ...rest]);
  };
  const use = (plain: unknown, withPromise: unknown): void => {
    Object.assign(dns, { lookup: plain });
    Object.assign(dns.promises, { lookup: withPromise });
    syncBuiltinESMExports();
  };
  use(guarded, guardedPromise);
  return {
    refused,
    end() {
      Socket.prototype.connect = connect;
      use(lookup, promised);
    },
  };
}
