// Reserves TCP ports on the loopback address, for servers that must be told their port or that come back on it.
import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";

/**
 * Below the ephemeral ports, which begin at 32768 on Linux and at 49152 elsewhere.
 * So the kernel gives none of them to a server that asks for port 0, or to an outgoing connection.
 * The demo chooses its own from 20000 on.
 */
const range = { first: 12_000, count: 8_000 };

/** Different ports that nothing listens on. No other caller, in any process, gets them until this process ends. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const ports: number[] = [];
  const offset = randomInt(range.count);
  for (let step = 0; step < range.count && ports.length < count; step += 1) {
    const port = range.first + ((offset + step) % range.count);
    if (await reservePort(port)) ports.push(port);
  }
  if (ports.length < count) throw new Error(`fewer than ${count} of the ports from ${range.first} on are free`);
  return ports;
}

export async function freePort(): Promise<number> {
  const [port = 0] = await freePorts(1);
  return port;
}

/** The lock is the UDP port of the same number: it leaves the TCP port free, and the kernel releases it with the process. */
export async function reservePort(port: number): Promise<boolean> {
  const lock = createSocket("udp4").unref();
  const isReserved = (await isBound(lock.bind(port, "127.0.0.1"))) && (await isUnused(port));
  if (!isReserved) lock.close();
  return isReserved;
}

async function isUnused(port: number): Promise<boolean> {
  const server = createServer((socket) => socket.destroy());
  if (!(await isBound(server.listen(port, "127.0.0.1")))) return false;
  await once(server.close(), "close");
  return true;
}

function isBound(socket: NodeJS.EventEmitter): Promise<boolean> {
  return once(socket, "listening").then(
    () => true,
    (error: NodeJS.ErrnoException) => (error.code === "EADDRINUSE" ? false : Promise.reject(error)),
  );
}
