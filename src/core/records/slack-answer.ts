// The type of Slack's last answer about a person, which the bot keeps for an outage.

export interface SlackAnswer {
  readonly id: string;
  readonly answeredAt: number;
}
