# Notes which line of a Ruby program sends what. See ../notes.go for the format.
# It loads no gem, since Bundler may want another version.
require 'rbconfig'

module LostreplySource
  NOTES = File.join(__dir__, 'notes')
  MAX_BYTES = 8192
  RUNTIME = RbConfig::CONFIG.values_at(*%w[rubylibprefix rubyarchdir vendordir vendorarchdir sitedir]).grep(/./).map { |dir| "#{dir}/" }
  LAUNCHERS = %w[bundle good_job puma que rackup rails rake resque sidekiq unicorn].freeze
  STARTED = File.basename($PROGRAM_NAME)
  NAME = Module.instance_method(:name) # a class may replace its own

  def self.owner_of(file)
    package = file[%r{.*/gems/([^/]+)/}, 1]
    return ('package' if !LAUNCHERS.include?(STARTED) && package.start_with?("#{STARTED}-", "#{STARTED}_")) if package

    'project' if file.start_with?('/') && !file.start_with?(__dir__, *RUNTIME)
  end

  def self.place
    found = nil
    caller_locations.each_cons(2) do |callee, frame|
      file = frame.absolute_path or next
      owner = owner_of(file)
      # All writes of a model pass through its override of the ORM's method. Its caller says more.
      is_override = frame.base_label == callee.base_label && %w[create_or_update destroy save save!].include?(frame.base_label)
      return [owner, frame.lineno, file] if owner == 'project' && !is_override

      found ||= [owner, frame.lineno, file] if owner
      break if ['<top (required)>', '<main>'].include?(frame.label) # the rest has only loaded this file
    end
    found || ['', 0, '']
  end

  # The innermost line of the library that the project's innermost line has called, and then its callers.
  def self.other_lines
    frames = caller_locations.select(&:absolute_path)
    gem_of = ->(frame) { frame.absolute_path[%r{.*/gems/([^/]+)/}, 1] }
    own = frames.select { |frame| owner_of(frame.absolute_path) == 'project' }
    inner = frames.take_while { |frame| !frame.equal?(own[0]) }.select(&gem_of)
    library = inner.select { |frame| gem_of[frame] == gem_of[inner.last] }
    lines = [(library[0] if library.size < inner.size), *own.drop(1)]
    lines.map { |frame| ">#{frame&.lineno || 0}:#{frame&.absolute_path}" }
  end

  def self.note
    text = yield or return
    File.binwrite(NOTES, "#{[text.byteslice(0, MAX_BYTES).unpack1('H*'), *place, *other_lines].join("\t")}\n", mode: 'a')
  rescue StandardError
    nil # a mistake here must not reach the program
  end

  # Makes a note before each call of some methods. The block runs in the receiver, and returns the text or nil.
  def self.watch(owner, *names, &text_of)
    text_of ||= proc { |text| text }
    names = names.select { |name| name == :initialize || owner.method_defined?(name) }
    owner.prepend(Module.new do
      names.each do |name|
        define_method(name) do |*args, &block|
          LostreplySource.note { instance_exec(*args, &text_of) }
          super(*args, &block)
        end
        ruby2_keywords(name) if respond_to?(:ruby2_keywords, true)
      end
    end)
  end

  # A driver needs an entry only if its C code writes to the socket.
  drivers = {
    'BasicSocket' => ->(c) { watch(c, :write, :write_nonblock) },
    'OpenSSL::SSL::SSLSocket' => ->(c) { watch(c, :write, :write_nonblock) },
    'Mysql2::Client' => ->(c) { watch(c, :query) },
    'PG::Connection' => lambda do |c|
      watch(c, :exec, :query, :exec_params, :async_exec, :async_exec_params)
      watch(c, :prepare) { |name, sql| (@lostreply_sql ||= {}).store(name, sql) && nil }
      watch(c, :exec_prepared) { |name| @lostreply_sql[name] }
    end,
    'SQLite3::Statement' => lambda do |c|
      watch(c, :initialize) { |_, sql| (@lostreply_sql = sql) && nil }
      watch(c, :step) { @lostreply_sql unless done? || @lostreply_sql.match?(/\A\s*(select|pragma)/i) }
    end
  }
  TracePoint.trace(:end) { |point| drivers.delete(NAME.bind(point.self).call)&.call(point.self) }
end
