// Builds the benchmarked bot's configuration: the demo's, with fifty users and higher rate limits.
import { demoConfig } from "../../demo/config.ts";
import { watchesUser } from "../../src/kubernetes/rbac-watches.ts";
import { withWatches } from "../../test/support/watches.ts";

export interface BenchConfig {
  readonly directory: string;
  /** Of the cluster production. */
  readonly kubeconfig: string;
  /** Of further clusters, by name; each has a context production too. */
  readonly more?: Readonly<Record<string, string>>;
  readonly users: readonly string[];
  /** Their account is in the group sre. */
  readonly watches?: readonly { readonly channel: string; readonly namespace: string }[];
}

export function benchConfig({ directory, kubeconfig, more = {}, users, watches = [] }: BenchConfig): string {
  const clusters = Object.entries({ production: kubeconfig, ...more }).map(([name, file]) => ({
    name,
    environment: "production",
    kubeconfig: file,
    context: "production",
  }));
  const channels = watches.map(({ channel, namespace }) => ({ channel, watch: [{ namespace }] }));
  const demo = demoConfig(directory, clusters);
  const watching = withWatches(demo, { channels }).replace(`user: ${watchesUser}`, "$&, groups: [sre]");
  return (watches.length === 0 ? demo : watching)
    .replace(/members: \[.*\]/, `members: [${users.join(", ")}]`)
    .concat("limits:\n  commandsPerMinute: 1000\n  votesPerMinute: 1000\n");
}
