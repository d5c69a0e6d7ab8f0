// Tests the search for credentials in a manifest that lists objects to delete.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { readDocument } from "../../src/dispatch/read-document.ts";
import { openManifests } from "../../src/integrations/yaml/manifests.ts";
import { kinds } from "./clusters.ts";
import { fakeHandling, inputOf, parsedOf, person } from "./fake-handling.ts";

const manifests = openManifests();
after(() => manifests.close());

const text = "{ apiVersion: apps/v1, kind: Deployment, metadata: { namespace: shop, name: checkout } }";

async function deleteByManifest(credentials: readonly string[]) {
  const { deps } = fakeHandling();
  Object.assign(deps.clusters.get("production"), { kindOfManifest: async () => kinds[0] });
  const handling = {
    deps: { ...deps, nudge() {} },
    portsFor: () => ({ clusters: deps.clusters, manifests }),
    credentialsIn: async (given) => (given === text ? credentials : []),
  };
  const input = { ...inputOf("delete -f -"), document: { text, authorUserIds: [] } };
  const context = { objects: [], cluster: null, namespace: null };

  const result = await readDocument(handling, parsedOf(input.text), { input, context, person });
  return result.refusal?.message ?? result.kind;
}

test("a manifest with a credential is refused for a deletion too", async () => {
  assert.equal(await deleteByManifest([]), "parsed");
  assert.equal(await deleteByManifest(["a token"]), "The manifest seems to contain a credential: a token.");
});
