// Prints a command's errors without the usual hint to run `countersign doctor`.
// The doctor needs the bot's configuration, and a person's own machine has none.
import { ProviderFailure } from "../../integrations/oidc/native-errors.ts";
import { UsageError } from "../args.ts";
import type { CliRun } from "../commands.ts";
import { formatProblem } from "../output.ts";

export function withPlainErrors(run: CliRun): CliRun {
  return (argv, env) =>
    run(argv, env).catch((error: NodeJS.ErrnoException) => {
      if (error instanceof UsageError || error.code?.startsWith("ERR_PARSE_ARGS") === true) throw error;
      const hint = "Try again. If it happens again, send this message to the bot's admin.";
      process.stderr.write(
        error instanceof ProviderFailure ? formatProblem(error.message, hint) : `${error.message}\n`,
      );
      return 1;
    });
}
