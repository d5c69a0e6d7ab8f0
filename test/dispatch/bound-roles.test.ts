// Tests which roles count as the bot's own, and what happens when the cluster does not tell.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../src/core/refusal.ts";
import { checkOwnRoles } from "../../src/dispatch/plan/own-roles.ts";
import { account, binding, group, rbac, role, rule } from "../commands/bypass/roles.ts";

const bot = { user: "system:serviceaccount:tools:bot", groups: ["system:serviceaccounts:tools"] };
const rules = [rule("core", "pods", "get")];
const resourceOf = ({ kind }) => `${kind.toLowerCase()}s`;
const labelled = (name: string, into: string) => ({ ...role(name, rules), metadata: { name, labels: { into } } });
const gathering = (name: string, into: string) => ({
  ...labelled(name, into),
  aggregationRule: { clusterRoleSelectors: [{ matchLabels: { into: name } }] },
});
const objects = [
  binding("shop/others", "theirs", [group("system:serviceaccounts:shop"), account("", "bot")]),
  binding("tools/own", "top", [account("", "bot")]),
  { ...binding("shop/local", "", [group(bot.groups[0])]), roleRef: { kind: "Role", name: "local" } },
  gathering("top", "middle"),
  gathering("middle", "top"),
];

/** Each page has one object. */
async function list({ kind, namespace, from = "0" }) {
  const all = objects.filter(
    (object) => resourceOf(object) === kind.resource && (namespace === null || object.metadata.namespace === namespace),
  );
  const end = Number(from) + 1;
  return { items: all.slice(end - 1, end), ...(end < all.length && { next: String(end) }) };
}
const forbidden = { list: async () => refuse("cluster-forbids", "Forbidden.", "") };

async function check(after, { before = null, asBot = {}, asRequester = {} } = {}): Promise<string> {
  const cluster = { botNames: async () => bot, kindOf: async (word) => ({ resource: word.split(".")[0] }), list };
  const clusters = {
    get: () => ({ ...cluster, ...asBot }),
    as: () => ({ get: () => ({ ...cluster, ...asRequester }) }),
  };
  const kind = { group: rbac, kind: after.kind, resource: resourceOf(after) };
  const object = { cluster: "production", kind, namespace: null, ...after.metadata };
  const plan = { changes: [{ kind: "object", object, before, after }] };
  return (await checkOwnRoles({ clusters, config: {} }, plan, { kind: "person" }))?.message ?? "passes";
}

test("a role is the bot's own if it is bound to the bot, or aggregated into one that is", async () => {
  for (const own of [role("top", rules), role("local", rules, "shop"), labelled("part", "middle")])
    assert.match(await check(own), /own RBAC/);
  for (const other of [role("theirs", rules), role("local", rules), role("local", rules, "data")])
    assert.equal(await check(other), "passes");
});

test("a label counts only if it changes what is aggregated", async () => {
  assert.match(await check(labelled("part", "none"), { before: labelled("part", "middle") }), /own RBAC/);
  assert.equal(await check(labelled("part", "top"), { before: labelled("part", "middle") }), "passes");
});

test("without the bot's name, or without the bindings, the change is refused", async () => {
  assert.match(await check(objects[0], { asBot: { botNames: async () => null } }), /did not tell the bot's own name/);
  assert.match(await check(role("theirs", rules), { asBot: forbidden, asRequester: forbidden }), /can't tell whether/);
  assert.equal(await check(role("theirs", rules), { asBot: forbidden }), "passes");
});
