// Sends messages to a syslog server, over TLS (RFC 5425) or plain TCP.
import { connect as connectPlain, isIP, type Socket } from "node:net";
import { type ConnectionOptions, connect as connectTls } from "node:tls";

export interface SyslogSettings {
  readonly host: string;
  readonly port: number;
  readonly isTls: boolean;
  readonly ca: string | null;
}

const timeoutMs = 10_000;

/**
 * Syslog acknowledges nothing, and a write succeeds once this machine has buffered it. So each call has a connection of
 * its own, and resolves only when the server closes it in turn (RFC 5425, 4.4), which it does after reading all of it.
 * Throws if the server is unreachable, hangs or breaks off, or if the certificate is not the host's.
 */
export function sendToSyslog(settings: SyslogSettings, text: string): Promise<void> {
  const server = `${settings.host}:${settings.port}`;
  const socket = connect(settings);

  return new Promise((resolve, reject) => {
    let isWritten = false;
    socket.setTimeout(timeoutMs, () => socket.destroy(new Error(`${server} did not answer`)));
    socket.on("error", reject);
    socket.once(settings.isTls ? "secureConnect" : "connect", () =>
      socket.write(text, () => {
        isWritten = true;
        socket.end();
      }),
    );
    socket.once("end", () => {
      if (!isWritten) socket.destroy(new Error(`${server} closed the connection`));
    });
    socket.once("close", () => resolve());
    socket.resume();
  });
}

function connect({ host, port, isTls, ca }: SyslogSettings): Socket {
  if (!isTls) return connectPlain({ host, port });

  const options: ConnectionOptions = { host, port };
  if (isIP(host) === 0) options.servername = host;
  if (ca !== null) options.ca = ca;
  return connectTls(options);
}
