// Tests which further objects an edit may change, and that it hides no file, with the real kustomize and helm.
import { after, describe, test } from "node:test";
import { openManifests } from "../../../../src/integrations/yaml/manifests.ts";
import { realRenderer } from "../../../support/real-renderer.ts";
import { checkTargets } from "./check-targets.ts";
import { generatorRows, hidingRows } from "./layouts/generators.ts";
import { sharedTagRows } from "./layouts/shared-tags.ts";

const ports = { renderer: await realRenderer(), manifests: openManifests({ deadlineMs: 120_000 }) };
after(() => Promise.all([ports.renderer.close(), ports.manifests.close()]));

const tables = { "a shared tag": sharedTagRows, "generated ConfigMaps": generatorRows, "hidden files": hidingRows };
for (const [title, rows] of Object.entries(tables))
  describe(title, () => {
    for (const row of rows) test(row.name, () => checkTargets(row, ports));
  });
