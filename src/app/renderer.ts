// Loads the renderer when it is first used, so that a bot without Git repositories never does.
import { chartRepositoriesFor } from "../core/ports/chart-system.ts";
import type { Clock } from "../core/ports/clock.ts";
import type { Systems } from "../core/ports/systems.ts";
import type { OpenRenderer } from "../integrations/rendering/index.ts";

export function lazyRenderer(systems: Pick<Systems, "instances">, clock: Clock): OpenRenderer {
  let opened: Promise<OpenRenderer> | undefined;
  const open = (): Promise<OpenRenderer> =>
    (opened ??= import("../integrations/rendering/index.ts").then(({ openRenderer }) =>
      openRenderer({
        searchPath: process.env.PATH ?? "",
        clock,
        chartRepositories: (cluster) => chartRepositoriesFor(systems, cluster),
      }),
    ));
  return {
    inputs: async (job) => (await open()).inputs(job),
    render: async (job) => (await open()).render(job),
    chartDefaults: async (job) => (await open()).chartDefaults(job),
    close: async () => (await opened)?.close(),
  };
}
