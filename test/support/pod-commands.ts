// Opens free commands in pods in a test's configuration.
import { parse, stringify } from "yaml";

/** For `startTestEnv`: every cluster takes free commands, and these rules are the whole policy. */
export function withFreeCommands(rules: readonly object[]): (text: string) => string {
  return (text) => {
    const config = parse(text);
    const clusters = config.clusters.map((cluster: object) => ({ ...cluster, podCommands: { free: true } }));
    return stringify({ ...config, clusters, policy: { rules }, limits: { commandsPerMinute: 1000 } });
  };
}
