// Global test setup (`--test-global-setup`) that installs the package once for all browser tests.
import { installedPackage } from "../support/installed.ts";
import { openChromium } from "./chromium.ts";

export async function globalSetup(): Promise<void> {
  // First, since a machine without chromium should hear of it before anything is installed.
  await (await openChromium()).close();
  await installedPackage();
}
