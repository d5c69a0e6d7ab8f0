// Lists the verbs for identity, sign-in, on-call and delegation.

import { delegate } from "./delegate.ts";
import { delegations } from "./delegations.ts";
import { login } from "./login.ts";
import { loginShell } from "./login-shell.ts";
import { logout } from "./logout.ts";
import { oncall } from "./oncall.ts";
import { passkeyAdd } from "./passkey-add.ts";
import { passkeyRemove } from "./passkey-remove.ts";
import { passkeys } from "./passkeys.ts";
import { undelegate } from "./undelegate.ts";
import { unlink } from "./unlink.ts";
import { whoami } from "./whoami.ts";

export const people = {
  title: "People",
  verbs: [
    whoami,
    oncall,
    delegations,
    passkeys,
    login,
    loginShell,
    logout,
    unlink,
    passkeyAdd,
    passkeyRemove,
    delegate,
    undelegate,
  ],
} as const;
