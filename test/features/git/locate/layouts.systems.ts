// Tests `locate` on a table of repositories' layouts, with the real kustomize and helm.
import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { isRefusal } from "../../../../src/core/refusal.ts";
import { locate } from "../../../../src/features/git/locate/locate.ts";
import { openManifests } from "../../../../src/integrations/yaml/manifests.ts";
import { realRenderer } from "../../../support/real-renderer.ts";
import { checkRow } from "./check-row.ts";
import { argo, image, withSearch } from "./layout.ts";
import { randomChart } from "./layouts/charts.ts";
import { helmFieldRows, kustomizeFieldRows } from "./layouts/fields.ts";
import { fluxRows } from "./layouts/flux.ts";
import { helmRows } from "./layouts/helm.ts";
import { kustomizeRows } from "./layouts/kustomize.ts";
import { parentRows } from "./layouts/parents.ts";
import { templateRows } from "./layouts/templates.ts";

const ports = { renderer: await realRenderer(), manifests: openManifests({ deadlineMs: 120_000 }) };
after(() => Promise.all([ports.renderer.close(), ports.manifests.close()]));

const tables = {
  Kustomize: kustomizeRows,
  Helm: helmRows,
  "an app of apps": parentRows,
  "refused for a chart": templateRows,
  Flux: fluxRows,
  "added and removed with Kustomize": kustomizeFieldRows,
  "added and removed with Helm": helmFieldRows,
};
for (const [title, rows] of Object.entries(tables))
  describe(title, () => {
    for (const row of rows) test(row.name, () => checkRow(row, ports));
  });

test("Guarantee (git): a chart with random output gives the same plan each time", () =>
  withSearch(
    { name: "", files: randomChart, app: argo("web", "chart"), set: [image("shop/web:v2")] },
    ports,
    async (search) => {
      const [first, second] = [await locate(search), await locate(search)];
      assert.deepEqual(second, first);
      assert.ok(!isRefusal(first));
      const [render] = first.renders;
      assert.deepEqual(
        render?.changed.map(({ after: object }) => object.kind),
        ["Deployment"],
      );
      assert.deepEqual(
        render?.all.map(({ kind, stringData }) => [kind, stringData]),
        [
          ["Secret", { user: "web" }],
          ["Deployment", undefined],
        ],
      );
    },
  ));
