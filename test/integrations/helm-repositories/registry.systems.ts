// Tests pulling a chart from Debian's `docker-registry`: with a password, with bearer tokens, and through a proxy.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { chartRepositoriesFor } from "../../../src/core/ports/chart-system.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { openManifests } from "../../../src/integrations/yaml/manifests.ts";
import { storeChart } from "../../cluster/company/charts.ts";
import { openRealHelm } from "../../cluster/company/helm.ts";
import { startRegistry } from "../../cluster/company/registry.ts";
import { behindProxy, startTinyproxy, useProxyVariables } from "../../support/tinyproxy.ts";
import { openRepositories } from "./open.ts";

const helm = await openRealHelm({ after });
const archive = await helm.pack(storeChart("1.0.0+build.7"));

for (const auth of ["htpasswd", "token"] as const)
  test(`a registry with ${auth} authentication`, async (t) => {
    const registry = await startRegistry(t, auth);
    await helm.run("push", archive, registry.url, ...registry.helmFlags);
    const pulled = async ({ name = "store", version = "1.0.0+build.7", password = registry.password, entry = {} }) => {
      const [repository] = chartRepositoriesFor(
        openRepositories([{ ...registry.entry, ...entry }], password),
        "production",
      );
      const got = await repository?.fetch({ name, version }, openManifests());
      return isRefusal(got) ? got.message : got && Buffer.from(got.bytes);
    };
    const examined = async (password: string) =>
      (await openRepositories([registry.entry], password).all[0]?.examine())?.message;

    assert.deepEqual(await pulled({}), readFileSync(archive));
    const [listing] = chartRepositoriesFor(openRepositories([registry.entry], registry.password), "production");
    assert.deepEqual(await listing?.versions("store", openManifests()), ["1.0.0+build.7"]);
    assert.deepEqual(await listing?.versions("other", openManifests()), []);
    for (const absent of [{ version: "2.0.0" }, { name: "other" }, { name: "private" }])
      assert.equal(await pulled(absent), null);
    assert.match(String(await pulled({ password: "wrong-password" })), /does not accept the bot's credential/);
    assert.match(String(await pulled({ entry: { caFile: undefined } })), /unreachable \(.*(CERT|SIGNATURE)/);
    assert.match(String(await pulled({ entry: { allowPrivateNetwork: false } })), /private/);
    assert.equal(await examined(registry.password), undefined);
    assert.match(String(await examined("wrong-password")), /does not accept the bot's credential/);

    const proxy = await startTinyproxy(t);
    useProxyVariables(t, proxy.env);
    assert.deepEqual(
      await pulled({ entry: { url: behindProxy(registry.url, "registry.test") } }),
      readFileSync(archive),
    );
    assert.ok(proxy.seen().some((host) => host.startsWith("registry.test")));
  });
