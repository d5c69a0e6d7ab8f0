// Chooses the local ports of the demo's sign-in. The configuration names them, so this runs before any server.
import { randomInt } from "node:crypto";
import { createServer } from "node:net";

export interface SignInAddresses {
  /** The bot's own, for its sign-in pages. */
  readonly botPort: number;
  /** The identity provider's. */
  readonly idpPort: number;
  /** The pager's. Absent where the demo has no web page. */
  readonly pagerPort?: number;
}

export const originOf = (port: number): string => `http://127.0.0.1:${port}`;

/** Browsers make no passkey for an IP address. */
export const webOriginOf = (port: number): string => `http://localhost:${port}`;

export const callsPath = "/calls";

export const callsUrlOf = (pagerPort: number): string => `${originOf(pagerPort)}${callsPath}`;

/** The wanted ports where they are free, others where they are not. */
export async function freeAddresses(wanted: SignInAddresses): Promise<SignInAddresses> {
  const bot = await holdPort(wanted.botPort);
  const idp = await holdPort(wanted.idpPort);
  const pager = wanted.pagerPort === undefined ? null : await holdPort(wanted.pagerPort);
  // All are held until all are known: two free ports are never the same one.
  await Promise.all([bot.release(), idp.release(), pager?.release()]);

  const addresses = { botPort: bot.port, idpPort: idp.port };
  return pager === null ? addresses : { ...addresses, pagerPort: pager.port };
}

interface Held {
  readonly port: number;
  release(): Promise<void>;
}

/** Below the ports that the system hands out, so that no other socket gets it between its release and its use. */
const anyPort = (): number => randomInt(20_000, 32_768);

function holdPort(wanted: number): Promise<Held> {
  const port = wanted === 0 ? anyPort() : wanted;
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "EADDRINUSE") resolve(holdPort(0));
      else reject(error);
    });
    server.listen(port, "127.0.0.1", () => {
      resolve({ port, release: () => new Promise((done) => server.close(() => done())) });
    });
  });
}

/** As `identitySection` wrote them; null when the configuration knows no such sign-in, as one of an older demo does not. */
export function addressesIn(config: string): SignInAddresses | null {
  const botPort = /^ {2}baseUrl: http:\/\/127\.0\.0\.1:(\d+)$/m.exec(config)?.[1];
  const idpPort = /^ {4}issuer: http:\/\/127\.0\.0\.1:(\d+)$/m.exec(config)?.[1];
  const pagerPort = /^ {4}url: http:\/\/127\.0\.0\.1:(\d+)\/calls$/m.exec(config)?.[1];
  if (botPort === undefined || idpPort === undefined) return null;

  const addresses = { botPort: Number(botPort), idpPort: Number(idpPort) };
  return pagerPort === undefined ? addresses : { ...addresses, pagerPort: Number(pagerPort) };
}

/** The same configuration at other ports: what people changed in it stays. */
export function movedTo(config: string, from: SignInAddresses, to: SignInAddresses): string {
  return config
    .replace(`baseUrl: ${originOf(from.botPort)}\n`, `baseUrl: ${originOf(to.botPort)}\n`)
    .replace(`baseUrl: ${webOriginOf(from.botPort)}\n`, `baseUrl: ${webOriginOf(to.botPort)}\n`)
    .replace(`url: ${callsUrlOf(from.pagerPort ?? 0)}\n`, `url: ${callsUrlOf(to.pagerPort ?? 0)}\n`)
    .replace(`issuer: ${originOf(from.idpPort)}\n`, `issuer: ${originOf(to.idpPort)}\n`)
    .replace(`  port: ${from.botPort}`, `  port: ${to.botPort}`);
}
