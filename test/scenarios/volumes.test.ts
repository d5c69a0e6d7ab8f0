// Tests with the whole bot that the rules and freezes of a claim's namespace hold for its PersistentVolume.
import assert from "node:assert/strict";
import { test } from "node:test";
import { namespace } from "../../demo/cluster/seed/workload.ts";
import { object, workload } from "../dispatch/affected/objects.ts";
import { requestIn, saysOf, sendCommand } from "../support/chat.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { withPolicy } from "../support/shared-test-env.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

const policy = `policy:
  rules:
    - { name: all, when: { actions: [read, own, change] }, allow: true }
    - { name: vault, when: { actions: change, namespaces: vault }, deny: The vault stays. }
    - { name: hr, when: { actions: read, namespaces: hr }, deny: Not for you. }
    - { name: data, when: { actions: change, namespaces: data }, approvals: { count: 1, from: security } }
`;

function volume(name: string, claimedIn?: string, phase = "Bound") {
  const claim = claimedIn && { claimRef: { namespace: claimedIn, name } };
  const spec = {
    capacity: { storage: "1Gi" },
    accessModes: ["ReadWriteOnce"],
    nfs: { server: "nas", path: "/" },
    ...claim,
  };
  return object("v1", "PersistentVolume", name, { spec, status: { phase } });
}

function everyRight() {
  const rbac = "rbac.authorization.k8s.io";
  const rules = [{ apiGroups: [""], resources: ["persistentvolumes"], verbs: ["*"] }];
  const subjects = [{ apiGroup: rbac, kind: "Group", name: "system:authenticated" }];
  const roleRef = { apiGroup: rbac, kind: "ClusterRole", name: "volumes" };
  return [
    object(`${rbac}/v1`, "ClusterRole", "volumes", { rules }),
    object(`${rbac}/v1`, "ClusterRoleBinding", "volumes", { subjects, roleRef }),
  ];
}

test("Guarantee (policy): A volume belongs to the namespace of its claim", async (t) => {
  const testEnv = await startTestEnv(t, { config: withPolicy(policy) });
  const user = workload("shop/till");
  user.spec.template.spec.volumes = [{ name: "cash", persistentVolumeClaim: { claimName: "cash" } }];
  const volumes = [
    volume("keys", "vault"),
    volume("old", "vault", "Released"),
    volume("spare"),
    volume("rows", "data"),
  ];
  const others = [volume("staff", "hr"), volume("cash", "shop"), volume("logs", "shop")];
  for (const one of [namespace("vault", {}), ...everyRight(), user, ...volumes, ...others])
    testEnv.cluster.objects.put(one);
  await testEnv.startBot({ pace: noRateLimit });

  const say = (text: string) => sendCommand(testEnv, ana, text);
  const dryRun = (text: string) => say(`${text} --dry-run`);
  const setClaim = (name: string, claimRef: object | null) =>
    `patch pv ${name} -p '${JSON.stringify({ spec: { claimRef } })}'`;
  const freeze = async (scope: string) => {
    const id = requestIn(await say(`freeze ${scope}`));
    await testEnv.slack.waitForMessage(saysOf(id, "is done and verified"), 60_000);
  };

  await t.test("its denial holds, also for a claim that is added, changed or released", async () => {
    for (const command of [
      "delete persistentvolume/keys",
      "delete persistentvolume/old",
      "label pv keys tier=gold",
      setClaim("keys", null),
      setClaim("keys", { namespace: "shop" }),
      setClaim("spare", { namespace: "vault", name: "new" }),
    ])
      assert.match(
        await say(command),
        /The vault stays\. This concerns the volume \w+, whose claim is in vault/,
        command,
      );
    assert.match(await dryRun("delete persistentvolume/spare"), /would run at once/);
  });

  await t.test("its approvals hold", async () => {
    assert.match(await dryRun("delete persistentvolume/rows"), /1 approval from security/);
  });

  await t.test("a denial of reads holds", async () => {
    for (const command of ["describe pv/staff", "get pv staff -o yaml", "get pv staff", "get pv", "events pv/staff"])
      assert.match(await say(command), /Not for you/, command);
    assert.match(await say("describe pv/keys"), /vault/);
  });

  await t.test("a workload's freeze holds the volumes that it uses, and a namespace's freeze holds all", async () => {
    await freeze("deploy/till -n shop for 1h because of the sale");
    assert.match(await dryRun("label pv cash tier=gold"), /a claim that it uses/);
    assert.doesNotMatch(await dryRun("label pv logs tier=gold"), /the sale/);

    await freeze("production/shop for 1h because of the audit");
    assert.match(await say("delete persistentvolume/logs"), /the audit/);
  });
});
