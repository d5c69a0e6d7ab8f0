// The port through which a person confirms the shell that waits in their terminal.

import type { Person } from "../../../core/person.ts";
import type { Shell } from "../../../core/records/shell.ts";
import type { Refusal } from "../../../core/refusal.ts";

export interface ShellCodes {
  /** `code` is as `parseTypedCode` returns it. It finds only the person's own shells, and each of them once. */
  confirm(person: Person, code: string): Promise<Shell | Refusal>;
}

declare module "../../../core/ports/index.ts" {
  interface Ports {
    readonly shellCodes: ShellCodes;
  }
}
