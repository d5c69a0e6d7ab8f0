// Browser test: a manifest that is too long to paste goes into the form of `apply` as a file, and its dry run is requested.
import { test } from "node:test";
import { startDemoFromSources } from "./demo-process.ts";
import { demoOnPhones } from "./phones.ts";

const manifest = `apiVersion: v1
kind: Secret
metadata: {name: queue-login, namespace: shop}
stringData: {phrase: walnut-bread-77}
${"# a comment\n".repeat(300)}`;

test("from a file in the form to a request", async (t) => {
  const ana = await (await demoOnPhones(t, "apply-form", startDemoFromSources))("ana", "general");
  const { modal, page } = ana;

  await ana.step("the file is added", async () => {
    await ana.type("/ops apply --dry-run because the queue needs it");
    const file = { name: "app.yaml", mimeType: "text/yaml", buffer: Buffer.from(manifest) };
    await modal.locator("input[type=file]").setInputFiles(file);
    await modal.getByRole("button", { name: "Remove" }).waitFor();
  });
  await ana.step("the dry run is shown", async () => {
    await page.getByTestId("modal-submit").click();
    await modal.filter({ hasText: /Dry run: .*Secret queue-login/ }).waitFor();
  });
  await ana.step("its button requests it", async () => {
    await modal.getByRole("button", { name: "Request it" }).click();
    await modal.filter({ hasText: /r-\w{7}/ }).waitFor();
    await ana.closeModal();
    await ana.openChannel("platform-approvals");
    await ana.message("Secret queue-login", "the queue needs it").first().waitFor();
  });
});
