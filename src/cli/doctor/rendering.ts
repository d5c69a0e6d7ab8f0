// Checks that the programs which render apps are installed, if the configuration names Git repositories.

import type { Config } from "../../core/config/config.ts";
import { systems } from "../../integrations/index.ts";
import { findProgram } from "../../integrations/rendering/program.ts";
import { configuredServers } from "../../integrations/system/open.ts";
import { isOverHttps } from "../../integrations/system/over-nats.ts";
import { type Check, ok, warn } from "./finding.ts";

const topic = "rendering";
const appsByProgram = { kustomize: "Kustomize apps and Flux Kustomizations", helm: "apps with a Helm chart" } as const;

export const gitHosts = systems.filter(isOverHttps).filter((system) => system.repositories !== undefined);

export const hasRepositories = (config: Config): boolean =>
  gitHosts.some((host) => configuredServers(host, config).length > 0);

export const checkRendering: Check = async ({ config, env }) => {
  if (!hasRepositories(config)) return [];
  return (["kustomize", "helm"] as const).map((program) => {
    const path = findProgram(program, env.PATH ?? "");
    if (path !== null) return ok(topic, `The bot renders ${appsByProgram[program]} with ${path}.`);
    return warn(
      topic,
      `The ${program} program is not on the PATH, so the bot can't commit to ${appsByProgram[program]}.`,
      `Install ${program}, or use the bot's image: see docs/use/delivery/rendering.md.`,
    );
  });
};
