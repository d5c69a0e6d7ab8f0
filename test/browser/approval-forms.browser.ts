// Browser test on a phone: an approver reads every page of a form, and the reason that they typed stays.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { openGitOpsContext } from "../../demo/gitops/context.ts";
import { cascading } from "../dispatch/affected/objects.ts";
import { manifestOf, purgeJob, thirtyObjects } from "../support/manifests.ts";
import { openCard, submitVote } from "./approving.ts";
import { demoOnPhones } from "./phones.ts";
import { signIn } from "./signing-in.ts";
import type { SlackPage } from "./slack-page.ts";

interface Row {
  readonly name: string;
  readonly request: (ana: SlackPage, files: string) => Promise<void>;
  /** A text of its card. */
  readonly card: string;
  /** In sight when the form opens. */
  readonly firstScreen: string;
  /** What each page says. */
  readonly pages: readonly RegExp[];
}

const apply = (objects: readonly object[]) => async (ana: SlackPage) => {
  const file = { name: "all.yaml", mimeType: "text/yaml", buffer: Buffer.from(manifestOf(objects)) };
  await ana.page.getByTestId("file-chooser").first().setInputFiles(file);
  await ana.page.getByTestId("attachments").getByText(file.name).waitFor();
  await ana.type("@countersign apply");
};

async function deleteApp(ana: SlackPage, files: string): Promise<void> {
  const admin = await openGitOpsContext(join(files, "gitops.kubeconfig"), {});
  await admin.update("/apis/argoproj.io/v1alpha1/namespaces/argocd/applications/website", {}, { metadata: cascading });
  await admin.close();
  await ana.type("/ops delete application/website -n argocd because the site has moved");
}

async function changePolicy(ana: SlackPage, files: string): Promise<void> {
  const file = join(files, "countersign.yaml");
  writeFileSync(file, readFileSync(file, "utf8").replace("verbs: halt,", "verbs: [halt, restart],"));
  await ana.type("/ops policy apply because of a tidy-up");
}

const rows: readonly Row[] = [
  {
    name: "a Job",
    request: apply([purgeJob]),
    card: "Job purge",
    firstScreen: "DROP TABLE invoices",
    pages: [/restartPolicy: Never.*Common risks/s],
  },
  {
    name: "30 objects",
    request: apply(thirtyObjects),
    card: "Deployment site-0",
    firstScreen: "rm -rf /uploads",
    pages: [
      /1 value is hidden.*4 more pages/s,
      /service\/site-0/,
      /deployment\/site-0/,
      /kind: Deployment/,
      /kind: CronJob/,
    ],
  },
  {
    name: "an app's deletion",
    request: deleteApp,
    card: "Delete Application website",
    firstScreen: "It also deletes, in marketing on production: deployment website",
    pages: [/with any data that it holds/],
  },
  {
    name: "a policy change",
    request: changePolicy,
    card: "Apply policy",
    firstScreen: "Gets easier",
    pages: [/engineers: restart in production.*→ no approval.*Changed rule halt-at-once.*allow: true/s],
  },
];

async function readPages(ben: SlackPage, { name, pages }: Row): Promise<void> {
  for (const [index, expected] of pages.entries()) {
    if (index > 0) {
      await ben.modal.getByRole("button", { name: "Next page" }).click();
      await ben.step(`${name} page ${index + 1}`, () =>
        ben.modal
          .getByText(`Page ${index + 1} of ${pages.length}`)
          .first()
          .waitFor(),
      );
    }
    assert.match(await ben.modal.innerText(), expected);
    assert.ok(await ben.modal.locator(".modal-body").evaluate((body) => body.scrollWidth <= body.clientWidth));
  }
  assert.equal(await ben.modal.getByRole("button", { name: "Next page" }).count(), 0);
}

test("approval forms on a phone", async (t) => {
  const phoneOf = await demoOnPhones(t, "approval-forms");
  const [ana, ben] = [await phoneOf("ana", "general"), await phoneOf("ben", "platform-approvals")];
  // The demo takes a vote on a deletion only from people who are signed in.
  await signIn(ben, "Ben");
  for (const row of rows)
    await t.test(row.name, async () => {
      await row.request(ana, phoneOf.files);
      const card = await ben.step(`${row.name} card`, () => ben.message(row.card, "Review and approve").innerText());
      const id = /\br-[0-9a-z]{7}/.exec(card)?.[0] ?? "";
      await ben.step(`${row.name} form`, () => openCard(ben, id));
      const box = await ben.modal.getByText(row.firstScreen).first().boundingBox();
      assert.ok(box !== null && box.y < 600, `“${row.firstScreen}” is at ${box?.y} px`);
      await ben.step(`${row.name} reason`, () => ben.modal.getByRole("textbox").fill("read every page"));
      await readPages(ben, row);
      await submitVote(ben);
      await ben.message(id, "read every page").waitFor();
    });
});
