// Sends one command to a Redis server.
import { Redis } from "ioredis";

export async function sendRedisCommand(url: string, command: string, ...args: readonly string[]): Promise<unknown> {
  const client = new Redis(url, { retryStrategy: () => null, enableReadyCheck: false });
  client.on("error", () => undefined);
  try {
    return await client.call(command, ...args);
  } finally {
    client.disconnect();
  }
}
