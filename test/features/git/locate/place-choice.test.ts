// Tests which entries of a repository's `places` apply to a workload, a field and a container.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findExactPlaces, findPatternPlaces, placesFor } from "../../../../src/features/git/locate/places.ts";

const place = (file, value, container = null) => ({ workload: "prod:shop/web", file, path: null, value, container });
const pattern = (...parts) => ({ ...place(...parts), workload: "prod-*:shop/*", isPattern: true });
const imageOf = (item) => ({ kind: "image", item });
const filesOf = (places) => places.map(({ file }) => file);

test("a pattern does not apply to a name with another beginning", () => {
  const filesOn = (cluster) => {
    const workload = { cluster, environment: "production", namespace: "shop", name: "web" };
    return filesOf(placesFor([pattern("prod.yaml", "image")], workload).places);
  };
  assert.deepEqual([filesOn("prod-eu"), filesOn("test-eu")], [["prod.yaml"], []]);
});

test("an entry that names the container comes before one for any container, and serves no other", () => {
  const places = [place("any.yaml", "image"), place("app.yaml", "image", "app"), place("count.yaml", "replicas")];
  assert.deepEqual(filesOf(findExactPlaces({ places }, imageOf("app"))), ["app.yaml"]);
  assert.deepEqual(filesOf(findExactPlaces({ places }, imageOf("proxy"))), ["any.yaml"]);
});

test("for the replicas, an entry with a container comes first, whichever container it names", () => {
  const places = [place("any.yaml", "replicas"), place("app.yaml", "replicas", "app")];
  assert.deepEqual(filesOf(findExactPlaces({ places }, { kind: "replicas", item: null })), ["app.yaml"]);
});

test("a pattern applies to its own field, and to the container that it names or to any", () => {
  const places = [
    place("exact.yaml", "image"),
    pattern("count.yaml", "replicas"),
    pattern("proxy.yaml", "image", "proxy"),
    pattern("app.yaml", "image", "app"),
    pattern("images/{container}.yaml", "image"),
  ];
  assert.deepEqual(filesOf(findPatternPlaces({ places }, imageOf("app"))), ["app.yaml", "images/app.yaml"]);
});
