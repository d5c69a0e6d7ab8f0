// Connects to a syslog server, over TLS (RFC 5425) or plain TCP.
import { connect as connectPlain, isIP, type Socket } from "node:net";
import { type ConnectionOptions, connect as connectTls } from "node:tls";

export interface SyslogSettings {
  readonly host: string;
  readonly port: number;
  readonly isTls: boolean;
  readonly ca: string | null;
}

/** Both calls throw if the server has broken off. */
export interface SyslogConnection {
  /** Resolves once this machine has buffered the text, which does not show that it arrives. */
  write(text: string): Promise<void>;
  /**
   * Returns whether the server closed in turn (RFC 5425, 4.4), which it does after reading everything. Syslog has no
   * other confirmation, and some servers don't give this one.
   */
  end(): Promise<boolean>;
}

const timeoutMs = 10_000;

/** Throws if the server is unreachable, or if the certificate is not the host's. */
export async function connectSyslog(settings: SyslogSettings): Promise<SyslogConnection> {
  const server = `${settings.host}:${settings.port}`;
  const socket = connect(settings);
  const broken = new Promise<never>((_, reject) => socket.on("error", reject));
  const unlessBroken = <T>(start: (resolve: (value: T) => void) => void): Promise<T> =>
    Promise.race([broken, new Promise<T>(start)]);

  const closedEarly = (): Socket => socket.destroy(new Error(`${server} closed the connection`));
  socket.once("end", closedEarly);
  socket.setTimeout(timeoutMs, () => socket.destroy(new Error(`${server} did not answer`)));
  socket.resume();
  await unlessBroken((resolve) => socket.once(settings.isTls ? "secureConnect" : "connect", resolve));

  return {
    write: (text) =>
      unlessBroken<void>((resolve) => socket.write(text, (error) => (error ? socket.destroy(error) : resolve()))),
    end: () =>
      unlessBroken<boolean>((resolve) => {
        const timer = setTimeout(() => {
          resolve(false);
          socket.destroy();
        }, timeoutMs);
        // The socket keeps the process alive for as long as there is something to wait for.
        timer.unref();
        socket.once("close", () => resolve(true));
        socket.off("end", closedEarly).setTimeout(0).end();
      }),
  };
}

function connect({ host, port, isTls, ca }: SyslogSettings): Socket {
  if (!isTls) return connectPlain({ host, port });

  const options: ConnectionOptions = { host, port };
  if (isIP(host) === 0) options.servername = host;
  if (ca !== null) options.ca = ca;
  return connectTls(options);
}
