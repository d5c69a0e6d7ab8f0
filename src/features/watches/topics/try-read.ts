// Runs a read that only adds detail to a message, which must be posted even if that read fails.
import type { Message } from "../../../core/messages/message.ts";
import type { Log } from "../../../core/ports/log.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { TopicContext } from "../topic.ts";

export async function tryRead(context: TopicContext, log: Log, command: string): Promise<Message | null> {
  try {
    const answer = await context.read(command);
    return isRefusal(answer) ? null : answer;
  } catch (error) {
    const [verb] = command.split(" ");
    log.error("a watch could not read a detail", { verb, error: error instanceof Error ? error : undefined });
    return null;
  }
}
