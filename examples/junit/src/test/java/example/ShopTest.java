package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.naming.NamingService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ShopTest {
    private static Rollcall rollcall;

    @BeforeAll
    static void start() throws Exception {
        rollcall = new Rollcall("src/test/seed");
    }

    @AfterAll
    static void stop() throws Exception {
        if (rollcall != null) {
            rollcall.close();
        }
    }

    @Test
    void readsTheSeed() throws Exception {
        ConfigService configs = NacosFactory.createConfigService(rollcall.address());
        try {
            assertEquals("greeting=hello", configs.getConfig("shop.properties", "DEFAULT_GROUP", 30_000).strip());
            assertNull(configs.getConfig("other.properties", "DEFAULT_GROUP", 30_000));
        } finally {
            configs.shutDown();
        }
    }

    @Test
    void findsARegisteredInstance() throws Exception {
        NamingService naming = NacosFactory.createNamingService(rollcall.address());
        try {
            naming.registerInstance("shop", "127.0.0.1", 8080);
            assertEquals("127.0.0.1:8080", naming.selectOneHealthyInstance("shop", false).toInetAddr());
        } finally {
            naming.shutDown();
        }
    }
}
