// Tests `watch` in several clusters, and what `doctor` says of the set-up of watches.
import assert from "node:assert/strict";
import { test } from "node:test";
import { watchesUser } from "../../../src/kubernetes/rbac-watches.ts";
import { house } from "../../cli/doctor-house.ts";
import { grantPrinted } from "../../support/linked.ts";
import { ana, startTestEnv } from "../../support/test-env.ts";
import { typeIn, withWatches } from "../../support/watches.ts";

const withStaging = (text: string): string =>
  text.replace(/ {2}- name: production\n.*\n(.*\n.*\n)/, "  - name: staging\n    environment: staging\n$1$&");

test("a watch of several clusters is one in each, and each is allowed by itself", async (t) => {
  const deny =
    "    - { name: no-data, when: { verbs: watch, clusters: production, namespaces: data }, deny: Not there. }\n";
  const config = (text: string) => withWatches(withStaging(text)).replace("    - name: reads\n", `${deny}$&`);
  const testEnv = await startTestEnv(t, { config });
  const type = (text: string) => typeIn(testEnv, "#shop", ana, text);
  await grantPrinted(testEnv.cluster, testEnv.configFile, ["--cluster", "production"]);
  await testEnv.startBot();
  assert.match(await type("watch shop"), /2 clusters have a namespace.*all clusters/);
  assert.match(
    await type("watch shop --cluster all --topics problems"),
    /staging:shop: problems.*production:shop: problems/,
  );
  assert.match(await type("watch data --cluster staging,production"), /Not there/);
  assert.match(await type("watch staging:shop --topics releases"), /now watches staging:shop: releases/);
  assert.match(await type("watches"), /has 2 watches.*production:shop: problems.*staging:shop: releases/);
  assert.match(await type("unwatch shop"), /no longer watches (\w+:shop(, )?){2}/);
});

test("doctor names the rules and the rights that watches lack", async (t) => {
  const more = `accounts: [{ name: watches, title: Watches, user: ${watchesUser} }]\nwatches: { account: watches }\n`;
  const rules = "  - { name: reads, when: { actions: read, groups: engineers }, allow: true }";
  const { out } = await (await house(t, { more, rules })).doctor();
  const said = out.replaceAll(/\s+/g, " ");
  assert.match(said, /No rule names the verb watch.*verbs: watch/);
  assert.match(said, /No rule lets the account watches read.*account:watches/);
  assert.match(said, /The account watches may list no pods.*countersign rbac --cluster sample/);
});
