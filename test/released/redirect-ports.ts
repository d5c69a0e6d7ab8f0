// Sends this process's connections for a fixed port of loopback to another port.
import { Socket, type TcpSocketConnectOpts } from "node:net";

/**
 * A stored plan binds its server's address, so a test can't rewrite it. It can't listen there either, since test
 * processes run side by side. Returns the function that ends the redirection.
 */
export function redirectPorts(ports: ReadonlyMap<number, number>): () => void {
  const { connect } = Socket.prototype;

  Socket.prototype.connect = function (this: Socket, ...args: unknown[]): Socket {
    // `net.connect` hands over its arguments as one array.
    const [target, ...rest] = args.flat();
    const options = typeof target === "object" ? (target as TcpSocketConnectOpts) : null;
    const port = ports.get(Number(options?.port ?? target));
    if (port === undefined) return Reflect.apply(connect, this, args);

    const redirected = options === null ? port : { ...options, port };
    return Reflect.apply(connect, this, [redirected, ...rest]);
  };

  return () => {
    Socket.prototype.connect = connect;
  };
}
