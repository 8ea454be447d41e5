# frozen_string_literal: true

# Sidekiq with default settings, connected to REDIS_URL. `sidekiq -r ./sidekiq_app.rb` is the worker.
# Run directly, it enqueues one job for each number on standard input and prints the result.
require 'sidekiq'

# Pushes the square of a number to the list "results".
class SquareJob
  include Sidekiq::Worker

  def perform(number)
    Sidekiq.redis { |redis| redis.rpush('results', number**2) }
  end
end

if $PROGRAM_NAME == __FILE__
  $stdout.sync = true
  $stdin.each_line do |line|
    SquareJob.perform_async(Integer(line))
    result = Sidekiq.redis { |redis| redis.lpop('results') } while result.nil? && sleep(0.05)
    puts "result #{result}"
  end
end
