// Builds the button that stops a running canary.
import type { Button } from "../../core/messages/message.ts";

export const stopButton = (id: string): Button => ({
  action: "run-command",
  label: "Stop and go back",
  style: "danger",
  value: `canary stop ${id}`,
});
