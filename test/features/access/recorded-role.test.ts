// Tests the grant of a recorded role from its offer to its end, and what the webhook admits for it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { minuteMs } from "../../../src/core/time/duration.ts";
import { escapedText } from "../../../src/core/verbs/command-text.ts";
import { findRecordedGrant } from "../../../src/dispatch/admission/recorded-grants.ts";
import { isStreamAdmitted } from "../../../src/dispatch/admission/streams.ts";
import { versionMismatch } from "../../../src/dispatch/known-version.ts";
import { grantRecords } from "../../../src/features/access/cluster-records.ts";
import { startAgentTestEnv } from "../../support/agents.ts";
import { approve, idOf, messageText, requestChange, sendCommand, waitForCardText } from "../../support/chat.ts";
import { waitForDirectMessage } from "../../support/grants.ts";
import { JumpClock } from "../../support/jump-clock.ts";
import { storeOpenShell, withRecordedRoles } from "../../support/recorded-roles.ts";
import { markRestored } from "../../support/restore.ts";
import { noRateLimit } from "../../support/runbooks.ts";
import { ana, ben, dev, eve, finn, withStore, writesOf } from "../../support/test-env.ts";

const rules = [
  { name: "closed", when: { verbs: "grant", namespaces: "monitoring" }, deny: "Closed namespace." },
  {
    name: "no-bindings",
    when: { namespaces: "default", kinds: "rolebinding.rbac.authorization.k8s.io", risks: "rbac-change" },
    deny: "No rights here.",
  },
];
const target = {
  cluster: "production",
  namespace: "shop",
  pod: "cart-0",
  podUid: "u-1",
  container: "app",
  command: ["sh"],
};
const group = "countersign:approved:recorded:console";

const clusterUser = "acme:ana@acme-robotics.example";

function askWebhook(store, clock) {
  const deps = { store, clock, config: {}, channels: { audit: "C0AUDIT01" }, checkChangesAllowed: () => null };
  const usual = { ...target, user: clusterUser, groups: [group], subresource: "exec", stdin: true, tty: true };
  return {
    store,
    find: (more = {}) => findRecordedGrant(deps, { userId: ana, ...target, ...more }),
    open: (grant, more = {}) => storeOpenShell(store, { grant, clusterUser, target, now: clock.now() }, more),
    isAdmitted: (claim, more = {}) => isStreamAdmitted(deps, { ...usual, claim, ...more }),
  };
}

test("a recorded role", async (t) => {
  const clock = new JumpClock();
  const bot = { clock, pace: noRateLimit };
  const config = (text) => withRecordedRoles(text, rules);
  const testEnv = await startAgentTestEnv(t, { config, bot, unlinked: [eve] });
  const { cluster, directory } = testEnv;
  cluster.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "countersign-b" } });

  const say = (line, user = ana) => {
    clock.jump(3_000);
    return sendCommand(testEnv, user, line);
  };
  const complete = async (line) => {
    clock.jump(3_000);
    const card = await requestChange(testEnv, ana, `${line} because of an alarm`);
    await approve(testEnv, ben, card);
    await waitForCardText(testEnv, card, /is done and verified/);
    return { id: idOf(card), card: messageText(card) };
  };
  const direct = async (words) => messageText(await waitForDirectMessage({ testEnv, clock }, ana, words));
  /** A store has one process, so the bot is stopped meanwhile. */
  const whileStopped = async (work) => {
    await testEnv.stopBot();
    await withStore(directory, (store) => work(askWebhook(store, clock)));
    await testEnv.startBot(bot);
  };

  await t.test("is offered first for a terminal, and for nothing else", async () => {
    const offer = await say("kubectl exec -it sts/cart -n shop -- sh");
    assert.match(offer, /For a recorded shell, request console .*To use kubectl yourself, request plain/s);
    assert.match(await say("kubectl exec -ti cart-0 -n shop -- sh"), /For a recorded shell, request cart-only/);

    for (const line of [
      "kubectl cp shop/cart-0:/tmp/a a",
      "kubectl port-forward -n shop cart-0 8080",
      "kubectl attach -it -n shop cart-0",
      "kubectl debug -it -n shop cart-0 --image=busybox",
      "kubectl exec -i -n shop cart-0 -- psql < dump.sql",
    ])
      assert.doesNotMatch(await say(escapedText(line)), /console|cart-only/, line);
  });

  await t.test("Guarantee (access): Rules, closed namespaces and the bot's own hold for a recorded role", async () => {
    for (const [line, expected] of [
      ["grant me console on monitoring for 30m", /Closed namespace/],
      ["can-i grant production:monitoring/ --role console", /Closed namespace/],
      ["grant me console on default for 30m", /No rights here/],
      ["can-i grant production:default/ --role console", /No rights here/],
      ["grant me console on countersign-b for 30m", /belongs to a Countersign bot/],
      ["can-i grant production:countersign-b/ --role console", /belongs to a Countersign bot/],
      ["grant me console on data for 30m", /needs a holder who may read the pods in data/],
      ["grant me console on production for 30m", /granted in one namespace/],
      ["grant me console on shop for 30m --as token", /does not support --as token/],
      [`grant <@${eve}> console on shop for 30m`, /is not signed in/],
      ['grant me console on shop for 30m --run "cp cart-0:/a a"', /serves only kubectl exec -it/],
    ])
      assert.match(await say(line), expected, line);
  });

  await t.test("is refused while the cluster lacks its binding", async () => {
    const ref = { kind: "ClusterRoleBinding", name: group };
    const binding = cluster.objects.get(ref);
    cluster.objects.put({ ...binding, subjects: [] });
    assert.match(await say("grant me console on shop for 30m"), /does not let the bot open the shells of console/);
    cluster.objects.put({ ...cluster.objects.get(ref), subjects: binding.subjects });
  });

  await t.test("a freeze holds for it", async () => {
    await complete("freeze production:shop/ for 2m");
    assert.match(await say("grant me console on shop for 30m because of an alarm"), /frozen|freeze/i);
    clock.jump(2 * minuteMs);
  });

  const { id, card } = await complete('grant me console on shop for 30m --run "exec -it -c app cart-0 -- bash -l"');
  const activeBy = clock.now();

  await t.test("Guarantee (access): A recorded role's grant writes nothing to the cluster, and says so", async () => {
    assert.deepEqual(writesOf(cluster), []);
    assert.match(card, /gets these rights in shop on production, only through the bot.*create, get pods\/exec/s);
    assert.match(card, /records what each shell prints, and cuts it when the grant ends/);
    assert.doesNotMatch(card, /rolebinding|kubeconfig|stays open|neither recorded/i);

    const message = await direct(/You have console/);
    assert.match(message, /Your shells are recorded, and cut when it ends/);
    assert.ok(
      message.includes("countersign ops kubectl exec -it cart-0 -c app -n shop --cluster production -- bash -l"),
    );
  });

  await t.test("is an item of an access review", async () => {
    await complete("access review start platform -n shop for 2h --unanswered keep");
    await waitForDirectMessage({ testEnv, clock }, finn, /for you to answer/);
    assert.match(await say("access review", finn), /ana has console in shop on production/);
  });

  await t.test("is listed, and not given twice", async () => {
    for (const line of ["grants", "temporary"]) assert.match(await say(line), /console in shop on production/, line);
    assert.match(await say("grant me console on shop for 10m"), /already has console in shop/);
    assert.match(
      await say("kubectl exec -it sts/cart -n shop -- sh"),
      /countersign ops kubectl exec -it statefulset\/cart .*You already have console/s,
    );
    assert.match(await say(`kubeconfig ${id}`), /has no kubeconfig/);
    for (const line of [`request ${id}`, `audit ${id}`, "changes -n shop"])
      assert.doesNotMatch(await say(line), /rolebinding|undefined/i, line);
  });

  await whileStopped(async ({ store, find, open, isAdmitted }) => {
    await t.test("holds only for its holder, cluster and namespace", async () => {
      assert.equal((await find()).callerRole, "recorded:console");
      for (const other of [{ userId: dev }, { cluster: "staging" }, { namespace: "data" }])
        assert.equal(await find(other), null, JSON.stringify(other));
    });

    await t.test(
      "Guarantee (access): The webhook admits a recorded stream once, and never the holder's kubectl",
      async () => {
        const shell = await open(id);
        for (const other of [
          { groups: [] },
          { groups: ["countersign:approved:exec", "countersign:approved:recorded:cart-only"] },
          { user: "mallory" },
          { cluster: "staging" },
          { pod: "cart-1" },
          { namespace: "data" },
          { subresource: "attach" },
          { container: "other" },
          { command: ["sh", "-c", "id"] },
          { tty: false },
          { stdin: false },
        ])
          assert.equal(await isAdmitted(shell, other), false, JSON.stringify(other));
        for (const claim of ["", "sh-zzzzzzz"]) assert.equal(await isAdmitted(claim), false, claim);
        assert.equal(await isAdmitted(id, { groups: [group, "countersign:approved:exec"] }), false);

        const answers = await Promise.all([1, 2, 3].map(() => isAdmitted(shell)));
        assert.deepEqual(answers.toSorted(), [false, false, true]);
        const admitted = await store.audit.list({ request: id, code: "stream.admitted", limit: 10 });
        assert.deepEqual(
          admitted.map(({ details }) => details.shell),
          [shell],
        );
      },
    );

    await t.test("a stored shell or grant is not enough without the audit log", async () => {
      for (const more of [{ isLogged: false }, { state: "confirmed" }, { leaseUntil: clock.now() }, { openedAt: 0 }])
        assert.equal(await isAdmitted(await open(id, more)), false, JSON.stringify(more));
      assert.equal(await isAdmitted(await open(id, { clusterUser: "mallory" }), { user: "mallory" }), false);

      for (const lost of ["request.approved", "grant.activated"]) {
        const list = async (filter) => (await store.audit.list(filter)).filter(({ code }) => code !== lost);
        assert.equal(await askWebhook({ ...store, audit: { list } }, clock).find(), null, lost);
      }
    });

    await t.test("an older replica leaves its request alone", async () => {
      const request = await store.requests.get(id);
      // It knows schema 1 of the verb, and no reason for a higher one.
      const asOlder = { ...request, plan: { ...request.plan, changes: [] } };
      const deps = { verbs: new Map([["grant", { name: "grant", schema: 1 }]]), features: [] };
      assert.equal(versionMismatch(deps, request), null);
      assert.match(versionMismatch(deps, asOlder), /waiting for a replica of another version/);
    });

    await t.test("follows a renamed cluster, but not a name that another cluster takes over", async () => {
      const rename = (to) => store.transact((tx) => grantRecords.rename(null, tx, () => to));
      await rename("main");
      assert.equal(await find(), null);
      assert.equal((await find({ cluster: "main" })).grant.where, "shop on main");
      await rename("production");

      const settings = { get: async () => ({ production: { uid: "another" } }) };
      assert.equal(await askWebhook({ ...store, settings }, clock).find(), null);
    });

    for (const shell of await store.shells.list({ states: ["open", "confirmed"], limit: 100 }))
      await store.transact((tx) => tx.shells.remove(shell.id));
  });

  await t.test("is extended, warns, and expires", async () => {
    const extension = await complete(`extend ${id} for 15m`);
    assert.match(extension.card, /keeps these rights .*only through the bot.*cuts it when the grant ends/s);
    assert.match(await say(`extend ${id} for 30m`), /limited to 1h/);

    clock.jump(activeBy + 36 * minuteMs - clock.now());
    await direct(/console in shop on production ends in/);
    assert.match(await say("grants"), /console in shop/);

    clock.jump(9 * minuteMs);
    assert.match(await direct(/console in shop on production has ended/), /it expired.*cut within ten seconds/);
    assert.deepEqual(writesOf(cluster), []);
  });

  await t.test("is shortened and revoked", async () => {
    const asked = await requestChange(testEnv, ana, "grant me console on shop for 1h because of an alarm");
    await say(`shorten ${idOf(asked)} to 20m`, ben);
    const shortened = await testEnv.card(({ text }) =>
      /waits to be approved.*for 20m|for 20m.*waits to be approved/.test(text),
    );
    await approve(testEnv, ben, shortened);
    await waitForCardText(testEnv, shortened, /is done and verified/);
    assert.match(await say(`revoke ${idOf(asked)}`), /is revoked.*cut within ten seconds/s);
  });

  await t.test("Guarantee (access): A restore ends a recorded grant, which may have been revoked since", async () => {
    const named = await complete("grant me cart-only on shop for 30m");
    await whileStopped(async ({ store, find, open, isAdmitted }) => {
      assert.equal((await find()).grant.id, named.id);
      assert.equal(await find({ pod: "cart-1" }), null);

      const ofEnded = await open(id);
      assert.equal(await isAdmitted(ofEnded), false);
      await store.transact((tx) => tx.shells.remove(ofEnded));
      await markRestored(store);
    });
    await direct(/could not confirm it, so it was taken back \(“the store was restored”\)/);
  });
});
