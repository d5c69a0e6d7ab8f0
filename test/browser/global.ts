// For `node --test --test-global-setup=test/browser/global.ts`: one installed package for all test files of a run.
import { installedPackage } from "../support/installed.ts";
import { openChromium } from "./chromium.ts";

export async function globalSetup(): Promise<void> {
  // First, since a machine without chromium should hear of it before anything is installed.
  await (await openChromium()).close();
  await installedPackage();
}
