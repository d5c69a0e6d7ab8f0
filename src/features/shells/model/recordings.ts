// The port for the verbs that list and fetch recordings, which acts for the person who typed the command.

import { parseShellId } from "../../../core/ids.ts";
import type { WatchableRecording } from "../../../core/records/recording.ts";
import type { Shell } from "../../../core/records/shell.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import type { Target } from "../../../core/verbs/params.ts";

export interface ListedShell {
  readonly shell: Shell;
  readonly mayWatch: boolean;
}

export interface Recordings {
  /** The person's own shells and those that they may watch, the newest first. */
  list(context: CommandContext): Promise<readonly ListedShell[]>;
  /** Where the shell ran, for the policy. */
  placeOf(shell: string): Promise<Target | Refusal>;
  /** Refuses unless the person could fetch it now. It reads none of the content. */
  find(shell: string): Promise<WatchableRecording | Refusal>;
}

declare module "../../../core/ports/index.ts" {
  interface Ports {
    readonly recordings: Recordings;
  }
}

export function readShellId(text: string): string | Refusal {
  const hint = "Ids look like sh-4k7m2qx. List them: `/ops recordings`";
  return parseShellId(text) ?? refuse("bad-argument", `“${text}” is not the id of a shell.`, hint);
}
