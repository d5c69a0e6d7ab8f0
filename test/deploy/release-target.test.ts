// Tests where a release goes: the addresses of the repository that runs it, and the arguments that are refused.
import assert from "node:assert/strict";
import { test } from "node:test";
import { targetOf } from "../../deploy/release/target.ts";
import { readVersion } from "../../src/app/version.ts";

const tag = `v${readVersion()}`;
const workflow = { GITHUB_SERVER_URL: "https://github.com", GITHUB_REPOSITORY: "Acme/Ops-Bot" };
const byHand = ["--source", "https://git.example.com/platform/countersign.git", "--key", "cosign.key"];

test("a workflow releases to its own repository, in lower case for the registry, and signs as itself", () => {
  const { source, image, chart, key, isOnGitHub } = targetOf([tag], workflow);
  assert.deepEqual(
    [source, image, chart, key, isOnGitHub],
    ["https://github.com/Acme/Ops-Bot", "ghcr.io/acme/ops-bot", "ghcr.io/acme/ops-bot/charts/countersign", null, true],
  );
});

test("a release by hand goes to the given registry, and not to GitHub", () => {
  const { image, isOnGitHub } = targetOf([tag, ...byHand, "--registry", "registry.example.com"], workflow);
  assert.deepEqual([image, isOnGitHub], ["registry.example.com/platform/countersign", false]);
});

for (const [args, why] of [
  [[], /The tag must be v/],
  [[readVersion()], /The tag must be v/],
  [[tag], /give --source/],
  [[tag, "--source", "https://github.com/acme/bot"], /give --key/],
  [[tag, ...byHand], /Give --registry/],
  [[tag, ...byHand, "--registry", "acme"], /not a registry's host/],
  [[tag, ...byHand, "--registry", "https://registry.example.com"], /not a registry's host/],
  [[tag, "--source", "https://ana:hunter2@git.example.com/bot"], /^(?!.*hunter2).*without a user or a token/s],
] as const)
  test(`refused outside a workflow: ${args.join(" ")}`, () => assert.throws(() => targetOf(args, {}), why));
