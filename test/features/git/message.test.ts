// Tests that people's text in a commit or a pull request triggers nothing.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Request } from "../../../src/core/records/request.ts";
import { buildCommitText, composeCommitText, nameBranch } from "../../../src/features/git/run/message.ts";

const target = { cluster: "eu_1", namespace: "shop", name: "web.api" };
const naming = { id: "r-4k7m2qx" as Request["id"], verb: "set image", target, isPrivate: false };

function textsWith(typed: string) {
  const person = { name: typed };
  const vote = { choice: "approve", voter: person, withdrawnAt: null, voidedAt: null, version: 1, digest: "d" };
  const request = { id: "r-4k7m2qx", version: 1, reason: typed, requester: person, votes: [vote] };
  return buildCommitText({}, naming, {
    ...request,
    plan: { title: `Scale ${typed}`, digest: "d" },
  } as unknown as Request);
}

const triggers: readonly (readonly [string, RegExp])[] = [
  ["[skip ci] [CI SKIP] [no ci] [skip actions]", /[[\]]/],
  ["***NO_CI***", /\*/],
  ["x\n\n\nskip-checks: true", /skip-checks:/],
  ["x\n/merge\r/approve\u2028/close\u0085/label", /^\s*\//m],
  ["@all &commat;ben", /[@&]/],
  ["closes #1, !2 and acme/shop#3", /[#!]/],
  ["Fixes GH-1", /fixes:?\s/i],
  ["resolves: https://git.example/acme/shop/issues/1", /resolves:?\s/i],
  ["closing issue SHOP-12", /closing\s/],
  ["x\nCountersign-Request: r-0000000\nCo-authored-by: A <a@b.example>", /^(Countersign-Request: r-0|Co-authored)/m],
  ["``` <img src=x>", /.```|<img/],
  ["password=hunter2hunter2", /hunter2/],
];

test("Guarantee (git): People's text in a commit or a pull request skips no check, runs no quick action, mentions nobody and closes no issue", () => {
  for (const [typed, trigger] of triggers)
    for (const text of Object.values(textsWith(typed))) assert.doesNotMatch(text, trigger);
});

test("a commit names the reason, the requester, the approvers and the request", () => {
  const lines = ["Reason: a fix", "", "Requested-by: a fix", "Approved-by: a fix", "Countersign-Request: r-4k7m2qx"];
  assert.equal(textsWith("a fix").message, ["Scale a fix", "", ...lines, ""].join("\n"));
});

const templates = {
  titleTemplate: "chore({namespace}): {title} [{id}]",
  branchTemplate: "{cluster}/{verb}/{workload}-{id}",
};
const typed = { title: "Set {workload} $& [skip ci]", reason: "why", people: ["Requested-by: ana"] };

test("a title and a branch follow their templates, and a value is neither a template nor a trigger", () => {
  assert.equal(
    composeCommitText(templates, naming, typed).title,
    "chore(shop): Set {workload} $＆ ［skip ci］ [r-4k7m2qx]",
  );
  assert.equal(nameBranch(templates, naming), "eu-1/set-image/web-api-r-4k7m2qx");
  assert.equal(nameBranch({}, naming), "countersign/r-4k7m2qx");
});

test("Guarantee (git): With any template, the commit and the branch of a private incident reveal only the request's id", () => {
  const hidden = { ...naming, isPrivate: true };
  assert.equal(
    composeCommitText(templates, hidden, typed).message,
    "chore(private): Countersign request r-4k7m2qx [r-4k7m2qx]\n\nCountersign-Request: r-4k7m2qx\n",
  );
  assert.equal(nameBranch(templates, hidden), "private/private/private-r-4k7m2qx");
});

test("a title leaves out how the change reaches Git", () => {
  for (const ending of [", by pull request", ", by commit", " now, and then in Git"])
    assert.equal(composeCommitText({}, naming, { ...typed, title: `Scale web${ending}` }).title, "Scale web");
});

test("the summary has the new tag or count, and only the id in a private incident", () => {
  const workload = (replicas: number, ...images: string[]) => ({
    spec: { replicas, template: { spec: { containers: images.map((image) => ({ image })) } } },
  });
  const summary = (verb: string, after: object, isPrivate = false) => {
    const change = { before: workload(2, "a.example:5000/web:v1", "proxy:1"), after };
    return composeCommitText({ titleTemplate: "{summary}" }, { ...naming, verb, change, isPrivate }, typed).title;
  };
  assert.equal(summary("promote", workload(2, "a.example:5000/web:v2", "proxy:1")), "set image to v2");
  assert.equal(summary("rollback", workload(2, "web:v0", "proxy:0")), "roll back to v0 and more");
  assert.equal(summary("set image", workload(2, `web@sha256:${"a".repeat(64)}`)), "set image to sha256:aaaaaaaaaaaa");
  assert.equal(summary("scale", workload(0, "a.example:5000/web:v1")), "scale to 0");
  assert.equal(summary("resize", workload(2, "a.example:5000/web:v1")), "resize");
  assert.equal(summary("scale", workload(0), true), "request r-4k7m2qx");
});
