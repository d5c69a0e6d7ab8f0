// Reports a Redis eviction policy to the bot's log. BullMQ would print it to stderr for each connection.

interface Informed {
  info(): Promise<string>;
}

const policyLine = /^maxmemory_policy:(.*)$/m;
const keeping = "noeviction";

/**
 * BullMQ still gets the rest of INFO, which it needs for the version. `report` is called each time an evicting policy
 * is read.
 */
export function reportEviction(client: Informed, report: (policy: string) => void): void {
  const info = client.info.bind(client);
  const quiet = async (): Promise<string> => {
    const said = await info();
    const policy = policyLine.exec(said)?.[1]?.trim() ?? keeping;
    if (policy === keeping) return said;
    report(policy);
    return said.replace(policyLine, `maxmemory_policy:${keeping}`);
  };
  // ioredis asks with a callback while it connects.
  const asked = (...args: readonly unknown[]): unknown =>
    args.length === 0 ? quiet() : Reflect.apply(info, client, args);
  Object.assign(client, { info: asked });
}
