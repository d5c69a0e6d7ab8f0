// Runs the contract of `helm install` and `helm uninstall` with the fake `helm`, and only the rights that `rbac` prints.

import { test } from "node:test";
import {
  finnsRights,
  installContract,
  installKinds,
  installLinks,
  withInstallRule,
} from "../contracts/helm-install.ts";
import { useFakeHelm } from "../support/helm-release.ts";
import { linkedPeople, startLinkedTestEnv } from "../support/linked.ts";
import { serveCharts } from "../support/published-charts.ts";
import { noRateLimit, withRunbooks } from "../support/runbooks.ts";
import { withSecretReader } from "../support/secret-reader.ts";

test("installations and uninstallations with the fake helm", async (t) => {
  useFakeHelm(t);
  const shelf = await serveCharts(t);
  const env = await startLinkedTestEnv(t, {
    config: (text) => withSecretReader(withInstallRule(withRunbooks({})(text)), ["shop"]) + shelf.section,
    rbac: ["--kinds", installKinds],
  });
  const { objects } = env.cluster;
  for (const object of finnsRights("finn")) objects.put(object);
  await env.startBot({ wrapDirectory: linkedPeople(installLinks()), pace: noRateLimit });

  await installContract(t, {
    env,
    shelf,
    namespace: "shop",
    live: async (kind, name, namespace = "shop") =>
      objects.get({ kind, name, ...(namespace && { namespace }) }) ?? null,
    put: async (object) => void objects.put(object),
  });
});
