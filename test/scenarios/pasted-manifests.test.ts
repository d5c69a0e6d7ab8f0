// Tests lines that bring objects with them: a here-document, `kubectl edit`, `delete -f` and `xargs`.

import assert from "node:assert/strict";
import { test } from "node:test";
import { at } from "../../src/core/json/json.ts";
import { approve, cardOf, messageText, requestIn, waitForCardText } from "../support/chat.ts";
import { fieldsOf, openFormOf, submitForm } from "../support/forms.ts";
import { oneLead, startWithRules } from "../support/own-rules.ts";
import { advanceTime, rateLimitRefillMs } from "../support/scenario-steps.ts";
import { ana, ben } from "../support/test-env.ts";

const { testEnv, clock, say } = await startWithRules([
  { name: "shop", when: { actions: "change", namespaces: "shop" }, approvals: oneLead },
  { name: "kept", when: { verbs: "delete", names: "kept" }, deny: "It stays." },
]);
const { cluster, slack } = testEnv;

const account = (name: string, more = "") => `apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: ${name}${more}`;
const locate = (name: string) => ({ kind: "ServiceAccount", namespace: "shop", name });
const put = (name: string, metadata = {}) =>
  cluster.objects.put({ apiVersion: "v1", kind: "ServiceAccount", metadata: { name, namespace: "shop", ...metadata } });
const existing = (...names: string[]) => names.filter((name) => cluster.objects.get(locate(name)));

async function open(text: string) {
  await advanceTime({ testEnv, clock }, rateLimitRefillMs);
  await openFormOf(slack, ana, text);
  return { fields: fieldsOf(slack, ana), text: JSON.stringify(slack.openModalOf(ana)?.view.blocks) };
}

async function complete(answer: string): Promise<string> {
  const card = await cardOf(testEnv, requestIn(answer));
  const shown = messageText(card);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /done and verified/);
  return shown;
}

const lastButton = (): string => /"value":"([^"]*)"/.exec(JSON.stringify(slack.ephemerals(ana).at(-1)))?.[1] ?? "";

test("a here-document fills the form, and the form applies it", async () => {
  const manifest = account("here", "\n  annotations:\n    note: a < b && $c");
  const { fields } = await open(`kubectl -n shop apply -f - <<'YAML'\n${manifest}\nYAML`);
  assert.deepEqual([fields.manifest?.initial, fields.namespace?.initial], [manifest, "shop"]);

  await complete((await submitForm(slack, ana, {})).answer);
  assert.equal(at(cluster.objects.get(locate("here")), "metadata", "annotations", "note"), "a < b && $c");
});

test("what the form can't hold exactly, it says, and stays empty", async () => {
  const cases = [
    [account("long", `\n# ${"x ".repeat(1_500)}`), /3\d{3} characters, and the form's field takes 3000/],
    ["apiVersion: v1\nkind: Secret\nmetadata:\n  name: s\ndata:\n  a: cGVhcg==", /has secret values/],
  ] as const;
  for (const [manifest, why] of cases) {
    const { fields, text } = await open(`cat <<EOF | kubectl apply -f -\n${manifest}\nEOF`);
    assert.equal(fields.manifest?.initial, "");
    assert.match(text, why);
  }
});

test("a variable, a missing end, a further file and a credential are never passed over", async () => {
  assert.match(await say(`kubectl apply -f - <<EOF\n${account("$NAME")}\nEOF`), /no value for “\$NAME”/);
  assert.match(await say(`kubectl apply -f - <<EOF\n${account("a")}`), /no line “EOF” ends/);

  const { text } = await open(`kubectl apply -f b.yaml -f - <<EOF\n${account("a")}\nEOF\nkubectl get sa`);
  assert.match(text, /Left out: “-f b.yaml”.*only a dry run.*the lines after the here-document/);

  const token = `ghp_${"a1B2".repeat(9)}`;
  const answer = await say(`kubectl apply -f - <<EOF\n${account("a", `\n  annotations:\n    a: ${token}`)}\nEOF`);
  assert.match(answer, /The manifest seems to contain a credential/);
  assert.ok(!answer.includes(token));
});

test("Guarantee (secrets): `kubectl edit` requests only what was changed, and neither shows nor writes a hidden value", async () => {
  const annotations = { password: "pear-tree-9031", owner: "a" };
  put("edited", { annotations });
  const { fields, text } = await open("kubectl edit serviceaccount edited -n shop");
  const yaml = fields.patch?.initial ?? "";
  assert.match(yaml, /password: "?\*\*\*"?\n/);
  assert.ok(!text.includes("pear-tree"));

  const errorOf = async (patch: string) => (await submitForm(slack, ana, { patch })).errors.patch ?? "";
  assert.match(await errorOf(`# the same\n${yaml}`), /Nothing in this form has changed/);
  assert.match(await errorOf(yaml.replace("password:", "moved:")), /mark of a hidden secret/);
  assert.match(await errorOf(yaml.replace("name: edited", "name: other")), /metadata.name must stay/);

  await complete((await submitForm(slack, ana, { patch: yaml.replace("owner: a", "owner: b") })).answer);
  const stored = at(cluster.objects.get(locate("edited")), "metadata", "annotations");
  assert.deepEqual([at(stored, "password"), at(stored, "owner")], [annotations.password, "b"]);
});

test("an edit does not take back what somebody else has changed since", async () => {
  put("raced", { labels: { a: "x" } });
  const yaml = (await open("kubectl edit serviceaccount/raced -n shop")).fields.patch?.initial ?? "";
  put("raced", { labels: { a: "y" } });
  const { errors } = await submitForm(slack, ana, { patch: `${yaml}automountServiceAccountToken: false\n` });
  assert.match(errors.patch ?? "", /Somebody has changed these values/);
});

test("a workload gets a button for each form, and an edit of its container keeps the rest", async () => {
  assert.match(await say("kubectl -n shop edit deployment search"), /What do you want to change in \S+search/);
  assert.equal(lastButton(), "set image production:shop/deployment/search");

  await say("kubectl edit cm checkout-settings -n shop");
  assert.equal(lastButton(), "set config production:shop/configmap/checkout-settings");

  const yaml = (await open("patch production:shop/deployment/search")).fields.patch?.initial ?? "";
  const { answer } = await submitForm(slack, ana, { patch: yaml.replace(/(image: \S+:)[^\s"]+/, "$1v9") });
  const card = await cardOf(testEnv, requestIn(answer));
  assert.match(messageText(card), /image: search:\S+ → v9\nHealth/);
});

test("`delete -f` deletes the objects of a manifest, by the rules for each", async () => {
  for (const name of ["m1", "m2", "kept"]) put(name);
  const submit = async (...documents: string[]) => {
    await open("kubectl delete -f app.yaml -n shop");
    const { errors, answer } = await submitForm(slack, ana, { manifest: documents.join("\n---\n") });
    return `${Object.values(errors)}${answer}`;
  };

  assert.match(await submit(account("m1"), account("kept")), /It stays/);
  assert.match(await submit(account("m1", "\n  namespace: data")), /is in data, and the command names shop/);
  assert.match(await submit(account("m1 production:shop/serviceaccounts/m2")), /valid name|metadata.name/);
  assert.match(await say("delete sa/m1 -f app.yaml"), /takes no names/);

  const card = await complete(await submit(account("absent"), account("m1"), account("m2")));
  assert.match(card, /Delete 2 serviceaccounts in shop.*don't exist: serviceaccounts\/absent/s);
  assert.deepEqual(existing("m1", "m2", "kept"), ["kept"]);
});

test("Guarantee (approvals): The button after `xargs kubectl delete` has exactly the listed objects", async () => {
  for (const name of ["x1", "x2", "y1"]) put(name, { labels: { old: "yes" } });
  const list = "kubectl get sa -n shop -l old=yes";
  assert.match(await say(`${list} -o name | grep x | xargs -r kubectl delete -n shop`), /Nothing was requested yet/);
  const command = lastButton();
  assert.equal(command, "delete serviceaccount/x1 serviceaccount/x2 --cluster production -n shop");

  put("x3", { labels: { old: "yes" } });
  await complete(await say(command));
  assert.deepEqual(existing("x1", "x2", "x3", "y1"), ["x3", "y1"]);

  await say(`${list} --no-headers | awk '{print $1}' | xargs -I{} kubectl delete sa {} --dry-run=client`);
  assert.equal(lastButton(), "delete serviceaccount/x3 serviceaccount/y1 --cluster production -n shop --dry-run");
  assert.match(await say(`${list} -o name | xargs kubectl delete -n data`), /don't name the same namespace/);
  assert.match(await say(`${list} | xargs kubectl delete sa`), /more than names/);
  assert.match(await say(`${list} -o name | grep none | xargs kubectl delete`), /names no object/);
  assert.match(await say(`${list} -o name --limit 1 | xargs kubectl delete`), /more rows than the bot has read/);

  await say("kubectl get deploy search payments -n shop -o name | xargs kubectl scale --replicas=0");
  assert.match(lastButton(), /^scale deployment\/\w+ deployment\/\w+ 0 --cluster production -n shop$/);
});
