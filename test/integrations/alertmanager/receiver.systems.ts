// Lets the real amtool route alerts by the receiver that `countersign init` writes.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { test } from "node:test";
import { stringify } from "yaml";
import { inCluster, startInitEnv } from "../../cli/init-env.ts";

test("merged into a configuration, it takes no alert from the receivers that are there", async (t) => {
  const { init, yaml, path } = await startInitEnv(t);
  await init([...inCluster, "--on-call", "ana"]);
  const { route, receivers } = yaml("alertmanager-receiver.yaml");
  const routes = route.routes.toSpliced(1, 0, { receiver: "data", matchers: ['team="data"'] });
  const merged = {
    route: { receiver: "pager", routes },
    receivers: [{ name: "pager" }, { name: "data" }, ...receivers],
  };
  writeFileSync(path("merged.yaml"), stringify(merged));
  const receiversOf = (...labels: string[]): string =>
    execFileSync("amtool", ["config", "routes", "test", "--config.file", path("merged.yaml"), ...labels], {
      encoding: "utf8",
    }).trim();
  assert.equal(receiversOf("severity=critical"), "countersign,pager");
  assert.equal(receiversOf("severity=critical", "team=data"), "countersign,data");
  assert.equal(receiversOf("severity=warning"), "pager");
});
