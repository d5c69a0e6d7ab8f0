// Checks that the programs which render apps are installed, if the configuration names Git repositories.

import { listAt } from "../../core/json/json.ts";
import { systems } from "../../integrations/index.ts";
import { findProgram } from "../../integrations/rendering/program.ts";
import { type Check, ok, warn } from "./finding.ts";

const what = "rendering";
const needs = { kustomize: "Kustomize apps and Flux Kustomizations", helm: "apps with a Helm chart" } as const;

export const checkRendering: Check = async ({ config, env }) => {
  const servers = systems.flatMap(({ name }) => listAt(config.file, name));
  if (!servers.some((server) => listAt(server, "repositories").some((one) => typeof one === "object"))) return [];
  return (["kustomize", "helm"] as const).map((program) => {
    const path = findProgram(program, env.PATH ?? "");
    if (path !== null) return ok(what, `The bot renders ${needs[program]} with ${path}.`);
    return warn(
      what,
      `The ${program} program is not on the PATH, so the bot can't commit to ${needs[program]}.`,
      `Install ${program}, or use the bot's image: see docs/use/delivery/rendering.md.`,
    );
  });
};
