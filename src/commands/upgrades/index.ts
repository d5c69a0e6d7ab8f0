// Lists the verbs for versions and upgrade windows.
import { versions } from "./versions.ts";
import { closeWindow } from "./window-close.ts";
import { openWindow } from "./window-open.ts";

export const upgradeVerbs = { title: "Upgrades", verbs: [versions, openWindow, closeWindow] } as const;
