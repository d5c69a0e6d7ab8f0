// The port through which `help` lists a team's short commands.

import type { ShortCommand } from "../../../core/config/config.ts";

export interface ListedShortCommand extends ShortCommand {
  /** The name of the verb that it runs. */
  readonly verb: string;
}

declare module "../../../core/ports/index.ts" {
  interface Ports {
    /** Those of the accepted configuration that no built-in word hides. */
    readonly shortCommands: () => readonly ListedShortCommand[];
  }
}
