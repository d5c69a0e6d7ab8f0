// Restarts the bot within the process when a run asks for it, such as for newly accepted settings.
import type { Log } from "../core/ports/log.ts";
import type { Bot } from "./bot.ts";

/** One run of the bot, from start to stop. */
export interface BotRun extends Bot {
  /** Resolves when the bot should restart. */
  readonly restartNeeded: Promise<void>;
}

/** If a restart fails, `ended` resolves with the reason, so that a supervisor can try again. */
export async function runWithRestarts(open: () => Promise<BotRun>, log: Log): Promise<Bot> {
  let current = await open();
  let isStopping = false;
  let restarting: Promise<void> = Promise.resolve();
  const ended = Promise.withResolvers<string>();
  const watchRun = (run: BotRun): void => {
    void run.ended.then(ended.resolve);
    void run.restartNeeded.then(() => {
      restarting = restart(run);
    });
  };
  const restart = async (run: BotRun): Promise<void> => {
    if (isStopping) return;
    log.info("restarting");
    try {
      await run.stop();
      current = await open();
      watchRun(current);
    } catch (error) {
      log.error("restart failed", { error: error instanceof Error ? error : undefined });
      ended.resolve("the restart with the accepted settings failed");
    }
  };
  watchRun(current);
  const end = async (method: "stop" | "leave"): Promise<void> => {
    isStopping = true;
    await restarting;
    await current[method]();
  };
  return {
    get port() {
      return current.port;
    },
    get operationsPort() {
      return current.operationsPort;
    },
    get paths() {
      return current.paths;
    },
    ended: ended.promise,
    handOverKubeconfig: (grant, toUserId) => current.handOverKubeconfig(grant, toUserId),
    queue: () => current.queue(),
    reload: () => current.reload(),
    stop: () => end("stop"),
    leave: () => end("leave"),
  };
}
