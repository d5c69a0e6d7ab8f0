// Defines the GitHub Actions system: its credentials and its health check. Source: docs.github.com/rest/actions.

import { pipelineSystem } from "../../core/records/ci.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { defineSystem } from "../system/define.ts";
import { appCredential, githubHeaders, signatureCheck } from "../system/github-app.ts";
import { type GitHub, repositoryClient } from "./client.ts";
import { effects } from "./effects.ts";
import { pipelines } from "./pipelines.ts";
import * as schemas from "./schemas.ts";
import { type Settings, settings } from "./settings.ts";

export const system = defineSystem<GitHub, Settings>({
  name: pipelineSystem,
  title: "GitHub Actions",
  settings,
  headers: githubHeaders,
  open(api, config, readSecret) {
    const { app, protects } = config;
    const secretEnv = protects?.webhookSecretEnv;
    const credential =
      app === undefined
        ? { client: async () => api }
        : appCredential(api, { ...app, pem: readSecret?.(app.privateKeyEnv) ?? "" }, Date.now);
    return {
      ...config,
      api,
      credential,
      isSigned:
        secretEnv === undefined ? null : signatureCheck(secretEnv, readSecret?.(secretEnv, "incoming")?.trim() ?? ""),
    };
  },
  examine: checkHealth,
  effects,
  pipelines,
});

/** An environment without the App's rule deploys without asking anybody, so that counts as a fault. */
async function checkHealth(github: GitHub): Promise<Refusal | null> {
  for (const name of github.repositories) {
    const repo = repositoryClient(github, name);
    const workflows = await repo.read(schemas.workflowPage, "/actions/workflows", "workflows", { per_page: "1" });
    if (isRefusal(workflows)) return workflows;
    for (const environment of github.protects?.environments ?? []) {
      const read = await repo.read(
        schemas.protectionRules,
        `/environments/${encodeURIComponent(environment)}/deployment_protection_rules`,
        `environment ${environment}`,
      );
      if (isRefusal(read)) return read;
      const rules = read.custom_deployment_protection_rules.filter(({ enabled }) => enabled);
      if (github.app !== undefined && !rules.some((rule) => rule.app.id === github.app?.id))
        return github.api.message(
          `the App is not a protection rule of ${environment} in ${name}, so deployments there do not wait`,
        );
    }
  }
  return null;
}
