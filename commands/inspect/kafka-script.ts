// `dcosctl inspect kafka-script`: prints the script that lists the replicas on a Kafka broker.
import { BaseCommand } from '../../src/cli/base-command.ts'

export default class InspectKafkaScript extends BaseCommand {
  static override summary = 'Print a script that lists the replicas on a Kafka broker.'
  static override description =
    "If ZooKeeper has lost Kafka's leaders, `restore --kafka-replicas` chooses them from this list. Where dcosctl reaches the brokers over SSH, `restore --kafka-brokers` makes the list itself. Otherwise run the script on every broker while it is stopped, with the folders of its log.dirs as arguments. It only reads, and needs sh, awk and coreutils."
  static override examples = [
    '<%= config.bin %> inspect kafka-script | ssh kafka1 sudo sh -s /var/lib/kafka >>replicas.txt',
  ]

  async run() {
    await this.parse(InspectKafkaScript)
    const { kafkaReplicaScript } = await import('../../src/operations/restore/applications/kafka/replica-script.ts')
    this.printResult(kafkaReplicaScript)
    return { script: kafkaReplicaScript }
  }
}
